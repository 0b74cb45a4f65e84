resources: [b, a]
nameSuffix: -both
