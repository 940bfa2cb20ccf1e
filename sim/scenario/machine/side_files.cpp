// A checkpoint is named by a path, which is adjusted. A profile is named without a path, so it is copied.
#include "sim/scenario/side_files.hpp"

#include <fmt/format.h>

#include "sim/scenario/fields.hpp"
#include "sim/scenario/profiles.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::scenario {
namespace {

namespace fs = std::filesystem;

Document::json_pointer checkpoint_pointer() { return Document::json_pointer("/cluster/checkpoint"); }

std::optional<Source> relocate_profile(Document& scenario, const std::optional<fs::path>& from, const fs::path& to) {
  const std::string stated = scenario.value("profile", std::string(object_type("scenario").find("profile")->fallback));
  const std::optional<Source> profile = find_profile(stated, from);
  if (!profile) return std::nullopt;
  for (int number = 1;; ++number) {
    const std::string name = number == 1 ? stated : fmt::format("{}-{}", stated, number);
    const fs::path path = to / "profiles" / (name + ".json");
    const std::optional<Source> there = find_profile(name, to);
    std::error_code error;
    if (there ? there->text != profile->text : fs::exists(path, error)) continue;
    if (name != stated) scenario["profile"] = name;
    if (there) return std::nullopt;
    return Source{path.string(), profile->text};
  }
}

}  // namespace

std::optional<Source> relocate(Document& scenario, const fs::path& from, const fs::path& to) {
  std::error_code error;
  const fs::path source = fs::absolute(from).parent_path();
  const fs::path target = fs::absolute(to).parent_path();
  if (scenario.contains(checkpoint_pointer()) && !fs::equivalent(source, target, error)) {
    Document& stated = scenario[checkpoint_pointer()];
    const fs::path checkpoint(stated.get<std::string>());
    if (checkpoint.is_relative()) stated = fs::proximate(source / checkpoint, target).string();
  }
  const bool is_built_in = !fs::exists(from, error);
  return relocate_profile(scenario, is_built_in ? std::nullopt : std::optional(from.parent_path()), to.parent_path());
}

std::string with_checkpoint_suffix(std::string text, const fs::path& path, const fs::path& checkpoint,
                                   const std::string& suffix) {
  Document scenario = try_parse_document(text);
  if (!scenario.is_object() || !scenario.contains(checkpoint_pointer())) return text;
  Document& stated = scenario[checkpoint_pointer()];
  std::error_code error;
  if (!stated.is_string() || !fs::equivalent(path.parent_path() / stated.get<std::string>(), checkpoint, error)) {
    return text;
  }
  const std::string before = stated.dump();
  stated = fs::proximate(fs::absolute(checkpoint).parent_path(), fs::absolute(path).parent_path())
               .append(checkpoint.filename().string() + suffix)
               .lexically_normal()
               .string();
  // Editing in place preserves the layout.
  if (const std::size_t at = text.rfind(before); at != std::string::npos) {
    text.replace(at, before.size(), stated.dump());
  }
  return try_parse_document(text) == scenario ? text : text_of(scenario);
}

}  // namespace kraftsim::scenario
