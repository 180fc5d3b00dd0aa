#include "reports/scene/move_words.h"

namespace reports::scene {

MoveWords move_words(const model::Fact& fact) {
  using namespace model;
  if (const auto* appended = std::get_if<RecordsAppended>(&fact)) {
    if (appended->as_leader)
      return {"appends", "A producer sends each record only to the broker that it takes for the partition's leader."};
    return {"copies",
            "A follower fetches from the offset at which its own log ends, and the leader answers with what follows."};
  }
  if (const auto* moved = std::get_if<HighWatermarkMoved>(&fact)) {
    if (moved->as_leader)
      return {"commits",
              "The offset in each fetch tells the leader what that follower has, and the leader commits what the whole "
              "ISR has."};
    return {"learns of the commit",
            "The leader holds an empty fetch for up to replica.fetch.wait.max.ms, and then answers with its high "
            "watermark."};
  }
  if (std::holds_alternative<RecordsAcknowledged>(fact))
    return {"is done",
            "A write is done when it is sent (acks=0), when the leader has it (acks=1), or when the whole ISR has it "
            "(acks=all)."};
  if (std::holds_alternative<RecordsConsumed>(fact))
    return {"reads", "A broker gives a consumer only the records below its own high watermark."};
  if (std::holds_alternative<BecameLeader>(fact))
    return {"leads", "A broker leads only once the controller's decision has reached it."};
  if (std::holds_alternative<BecameFollower>(fact))
    return {"follows", "A broker keeps its old role until the controller's decision reaches it."};
  if (std::holds_alternative<MetadataAppended>(fact))
    return {
        "stores metadata",
        "The active controller appends each decision to the metadata log, and the other controllers fetch that log."};
  if (const auto* moved = std::get_if<MetadataHighWatermarkMoved>(&fact); moved != nullptr && moved->as_leader)
    return {"commits metadata", "A metadata record counts once a majority of the voters has it."};
  if (std::holds_alternative<VoteAnswered>(fact))
    return {"votes",
            "A voter has one vote in each epoch, and gives it only to a candidate whose log is at least as new as its "
            "own."};
  return {};
}

}  // namespace reports::scene
