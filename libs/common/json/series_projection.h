// Gives the same results as a Projection (projection.h), but is several times faster for a series of objects
// that mostly differ from their predecessor only inside strings, as the pods of a workload do. It compares
// each object with the last one that it has scanned, which is much cheaper than another scan. Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace coxswain::json {

class SeriesProjection {
 public:
  // The strings at `taken_paths`, which must not lead through lists, appear as "" in the projection.
  explicit SeriesProjection(std::vector<std::string_view> paths,
                            const std::vector<std::string_view>& taken_paths = {});

  // `object` is compact JSON. The result is valid until the next call.
  std::string_view copy(std::string_view object);
  // The string at this one of the `taken_paths` in the last object, as it is written there; "" if it has
  // none.
  std::string_view taken(std::size_t index) const { return taken_[index]; }
  std::size_t scans() const { return scans_; }

 private:
  struct Field {
    std::string name;
    bool is_whole = false;
    std::size_t taken = std::string_view::npos;
    std::vector<Field> fields = {};
  };
  struct Piece {  // a part of the model that is in its projection
    std::size_t from, to, copied_at;
  };
  struct Text {  // a string of the model, without its quotes
    std::size_t from, to;
  };

  bool follow_model(std::string_view object);
  bool is_chosen_name(std::string_view name) const;
  std::size_t keep(std::size_t from, std::size_t to);
  std::size_t scan(const Field& field, std::size_t at, bool is_element);

  Field root_;
  std::vector<std::string> names_;  // sorted
  std::string model_, projected_model_, out_;
  std::vector<Piece> pieces_;
  std::vector<Text> texts_;  // as far as they were needed
  std::vector<std::string_view> taken_, taken_of_model_;
  std::size_t scans_ = 0;
};

}  // namespace coxswain::json
