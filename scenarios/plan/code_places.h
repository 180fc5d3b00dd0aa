// Reads the places in Kafka's code at which a fault can strike, and the two faults that exist only at a place.
//
// A place has one of the keys "enters", "leaves", "logs" and "metadata_record", and a server in "node". It may have
// "thread" and "nth". Only the player has Kafka's classes, so it checks whether the release has the place.
#pragma once

#include "scenarios/plan/kafka_acts.h"

namespace scenarios {

// Whether the value of a "when" has the key of a place.
bool names_place(const Value& when);

// Sets Fault::when_place, and reports kNeedsKafka.
void read_place_trigger(const Member& when, sim::Fault& fault, const FaultContext& context);

// The fault's trigger has been read. Both set Fault::who to the server of its place.
void read_hold_thread(const KafkaAct& act);
void read_fail_io(const KafkaAct& act);

}  // namespace scenarios
