#include "cli/deletion.h"

#include <catch2/catch.hpp>

using namespace coxswain;

TEST_CASE("the reason for a pending deletion is reported") {
  struct Row {
    const char* live;
    const char* said;
  };
  const Row rows[] = {
      {R"({"kind":"PersistentVolumeClaim","metadata":{"finalizers":["kubernetes.io/pvc-protection","x.io/y"]}})",
       "kubernetes.io/pvc-protection, x.io/y"},
      {R"({"kind":"Namespace","metadata":{},"spec":{"finalizers":["kubernetes"]}})",
       "must be removed first: kubernetes"},
      {R"({"kind":"Pod","metadata":{},"spec":{"nodeName":"n1"}})", "node \"n1\" has not reported"},
      {R"({"kind":"ConfigMap","metadata":{}})", "has not removed it yet"},
      {"{}", "does not answer"},
  };
  for (const Row& row : rows) {
    INFO(row.live);
    CHECK(cli::why_still_there(*json::parse(row.live)).contains(row.said));
  }
  CHECK(!cli::why_still_there(*json::parse(rows[2].live)).contains("finalizer"));
}
