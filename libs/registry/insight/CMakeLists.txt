# The endpoints below /insight/v1 (docs/insight.md). This library and cox_registry need each other.
coxswain_list(insight_endpoints endpoints/*.cc)
coxswain_folder(insight DEPS cox_registry cox_why TEST insight_test)
