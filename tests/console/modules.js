// Cases for the console's modules that have no page. test_console.py runs this in the browser. Returns the failures.
(async () => {
  const [{hunks, merge}, {Screen}, {pathAt, toYaml, withoutField}, {quantity}] =
    await Promise.all(['diff', 'screen', 'yaml', 'format'].map(name => import(`/console/${name}.js`)));
  const failures = [];
  const equal = (got, wanted, what) => JSON.stringify(got) === JSON.stringify(wanted) || failures.push({what, got, wanted});
  let seed = 1;
  const below = bound => (seed = seed * 48271 % 2147483647) % bound;

  // Each letter is a line: the base, my text, their text, and the result.
  for (const [base, mine, theirs, wanted] of [['abc', 'Abc', 'aBc', 'ABc'], ['abc', 'aBc', 'aBc', 'aBc'], ['abc', 'ac', 'abcd', 'acd'],
    ['abc', 'aXc', 'aYc', 'a<X=Y>c'], ['abcd', 'ad', 'abYd', 'a<=bY>d'], ['ab', 'aXb', 'aYb', 'a<X=Y>b']]) {
    const {text, conflicts} = merge(...[base, mine, theirs].map(letters => [...letters].join('\n')));
    equal([text.split('\n').map(line => line[0]).join(''), conflicts], [wanted, Number(wanted.includes('<'))], `merge ${base} ${mine} ${theirs}`);
  }
  for (let round = 0; round < 300; round++) {
    const [a, b] = [0, 1].map(() => Array.from({length: below(9)}, () => 'xyz'[below(3)])), patched = [...a];
    for (const {from, to, lines} of hunks(a, b).reverse()) patched.splice(from, to - from, ...lines);
    equal(patched, b, `the hunks from ${a}`);
  }

  // The screen has 5 columns and 3 rows, and ^ is the escape character.
  const textOf = screen => screen.lines.map(line => line.cells.map(([character]) => character).join('').trimEnd()).join('|');
  for (const [input, wanted] of [['abcdefg', 'abcde|fg|'], ['abcde\r\nf', 'abcde|f|'], ['1\r\n2\r\n3\r\n4', '2|3|4'], ['abc\b\bX^[K', 'aX||'],
    ['abc^[2;3HX^[AY', 'abcY|  X|'], ['abc\r^[P', 'bc||'], ['abc\r^[2@', '  abc||'], ['1\r\n2\r\n3^[2;1H^[L', '1||2'], ['1\r\n2\r\n3^[H^[M', '2|3|'],
    ['1\r\n2\r\n3^[1;2r^[2H\n', '2||3'], ['1^[H^M', '|1|'], ['a^[?1049hvi^[?1049lb', 'ab||'], ['ab\r\ncd^[1;2H^[J', 'a||'], ['ab\r\ncd^[2J', '||'],
    ['^]0;title\x07a^]52;c;eA==^\\b', 'ab||'], ['^(0qx^(Bq', '─│q||'], ['abcd語', 'abcd|語|'], ['^[1;31ma^[>4;2mb', 'ab||']]) {
    const screen = new Screen(5, 3, () => {});
    for (const character of input.replaceAll('^', '\x1b')) screen.write(character);
    equal(textOf(screen), wanted, input);
  }
  const replies = [], screen = new Screen(5, 3, text => replies.push(text));
  screen.write('\x1b[1;38;5;200;42ma\x1b[6n');
  equal([screen.lines[0].cells[0][1], replies], [{bold: true, fg: 200, bg: 2}, ['\x1b[1;2R']], 'colours and the position');
  const pieces = ['\x1b[', '\x1b[', '\x1b[', '\x1b', '?', ';', '9999', '1049', '2', '0', '語', '\u0301', '\r', '\n', '\b', '\t', ...'ABCDEHJKLMPSTX@dhlmrsu78'];
  for (let round = 0; round < 30_000; round++) {
    below(100) ? screen.write(pieces[below(pieces.length)]) : screen.resize(2 + below(9), 1 + below(6));
    const isWhole = screen.lines.length === screen.rows && screen.y < screen.rows && screen.lines.every(line => line.cells.length === screen.columns);
    if (!isWhole || screen.scrollback.length > 1000) return [...failures, `random input has damaged the screen in round ${round}`];
  }

  const yaml = 'data:\n  managedFields: |\n    status: a\nmetadata:\n  managedFields:\n  - a: b\n    c: d\n  name: x\nstatus:\n  a: b\n';
  equal(withoutField(withoutField(yaml, 'status'), 'managedFields', 'metadata'), 'data:\n  managedFields: |\n    status: a\nmetadata:\n  name: x\n', 'withoutField');
  for (const [text, path, typed] of [['spec:\n  a: 1\n  containers:\n  - name: x\n    image: y', 'spec.containers.image', null],
    ['spec:\n  containers:\n  - name: x\n  rest', 'spec', 'rest'], ['spec:\n  ports:\n  - ', 'spec.ports', '']])
    equal(pathAt(text, text.length), {path: path.split('.'), typed}, text);
  equal(toYaml({a: [{b: 1, c: {}}, 'x y'], d: 'e\nf'}), 'a:\n- b: 1\n  c: {}\n- "x y"\nd: |\n  e\n  f', 'toYaml');
  equal(['250m', '2', '1Ki', '1e3', '500000000n', undefined].map(quantity), [0.25, 2, 1024, 1000, 0.5, 0], 'quantity');
  return failures;
})()
