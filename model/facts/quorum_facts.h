// How the metadata quorum votes and who its voters are: part of model/facts/facts.h.
#pragma once

#include <cstdint>
#include <string_view>

#include "model/base/value.h"
#include "model/errors.h"
#include "model/ids.h"

namespace model {

// Why a voter refuses its vote. Of several reasons it is the one that the voter's role checks first (canGrantVote of
// raft/UnattachedState and the other roles).
enum class VoteRefusal : std::uint8_t {
  none,               // the vote is granted
  epoch_has_passed,   // the voter is in a later epoch
  voted_for_another,  // in this epoch
  is_candidate,       // the voter is a candidate itself in this epoch
  has_leader,         // the voter leads in this epoch, or follows its leader
  shorter_log,        // the candidate's log ends earlier than the voter's
};
std::string_view name_of(VoteRefusal reason);

// A new set of voters was committed (KIP-853). It has been in force since its record was appended.
struct VotersChanged {
  Offset offset = 0;
  Replicas voters;
  FIELDS(offset, voters);
};

// Why the leader refuses to add or remove a voter: the checks of raft/internals/AddVoterHandler and RemoveVoterHandler.
enum class VoterChangeRefusal : std::uint8_t {
  not_leader,         // the controller is not active
  change_under_way,   // the last change of the voters is not committed yet
  nothing_committed,  // this leader has committed no record in its epoch, so an older change may be under way
  kraft_version,      // kraft.version is 0, so the configuration names the voters
  is_voter,           // the node is a voter already
  is_not_voter,
  is_only_voter,
  is_lagging,      // the node has not caught up with the leader's log
  is_unreachable,  // the node has not answered the leader's ApiVersions request
};
std::string_view name_of(VoterChangeRefusal reason);

// The leader's answer to an operator, who may ask again.
struct VoterChangeRefused {
  NodeId voter = kNoNode;
  bool adds = false;  // false: the request was to remove it
  ErrorCode error = ErrorCode::none;
  VoterChangeRefusal reason{};
  FIELDS(voter, adds, error, reason);
};

}  // namespace model
