// Saves files under names that the program chooses. It replaces or removes a file only if it wrote that file and nobody
// has changed it since. Any other file stays, and the new text gets the next free name, such as "fix-2.patch".
//
// A hidden record in each folder has the hashes of the files that a later command may replace. A mark inside each file
// would not do, because Kafka's tools and the user's programs dictate some of the formats.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

namespace cli {

// Saves a result that no later command replaces, so it needs no record. A file that has this text already is fine.
// Makes the folder, and says so if the name was taken. Returns the file's path, or nullopt after printing an error.
std::optional<std::string> put_lasting_file(std::string_view command, const std::string& path, std::string_view text);

// Like replace_file(), but makes the folder, even if a parallel command removes it at this moment.
bool replace_in_folder(const std::string& path, std::string_view text);

// The files of one command in one folder. A name may have a subfolder.
class OwnFiles {
 public:
  // `folder` ends with a slash, or is empty for the working directory. Construct this when the command starts, because
  // what a parallel command writes afterwards is not replaced.
  OwnFiles(std::string command, std::string folder);

  // Keeps this file, because the command reads it.
  void spare(const std::string& path);
  // Whether the command wrote this file, and nobody has changed or protected it since.
  bool is_replaceable(const std::string& name) const;
  // Whether put() would use this very name.
  bool has_room(const std::string& name, std::string_view text) const;
  // Returns the name that the file got, or nullopt after printing an error.
  std::optional<std::string> put(const std::string& name, std::string_view text);
  // Records the present contents of a file that put() has made and a child process has filled.
  void record(const std::string& name);
  // Removes the unchanged files of earlier commands that `is_obsolete` accepts and that put() has not written again.
  void remove_earlier(const std::function<bool(const std::string& name)>& is_obsolete);

  // Names this file in print_kept(), unless put() has written it.
  void mention(const std::string& name);
  // Prints one line on standard error if files were in the way since the last call.
  void print_kept();
  // Returns how many files of earlier commands were removed, or replaced by another text, since the last call.
  std::int64_t take_lost_count() { return std::exchange(lost_files_, 0); }

 private:
  std::string command_, folder_;
  std::map<std::string, std::uint64_t> hashes_;  // by name
  std::set<std::string> written_, kept_, substitutes_;
  std::int64_t lost_files_ = 0;
};

// Writes to the path that the user has named, or to the usual name if `named` is empty. Returns the file's path, or
// nullopt after printing an error. `own` is of the working directory.
std::optional<std::string> write_output(const std::string& named, OwnFiles& own, const std::string& usual_name,
                                        std::string_view text);

// The keys of the input whose results a folder holds. Empty: it has no such record.
std::set<std::uint64_t> input_keys_of(const std::string& folder);
void set_input_keys(const std::string& folder, const std::set<std::uint64_t>& keys);

// Tells parallel commands that this process is using an existing folder, until the object is destroyed.
class FolderClaim {
 public:
  explicit FolderClaim(const std::string& folder);
  ~FolderClaim();
  FolderClaim(const FolderClaim&) = delete;
  FolderClaim& operator=(const FolderClaim&) = delete;

  // Whether another process has claimed the folder. On a file system without locks, none has.
  bool is_refused() const { return is_refused_; }

 private:
  int descriptor_;
  bool is_refused_;
};

// Whether a file of this name is a record or a lock.
bool is_bookkeeping_file(std::string_view name);

}  // namespace cli
