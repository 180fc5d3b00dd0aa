// Decisions as Kafka took them before a KIP or a fix: a row of changes.h undoes its change with them, and a planted
// defect brings the old one back.
#pragma once

#include <span>

#include "model/rules/changes.h"
#include "model/rules/rules.h"

namespace model {

void before_kip_101(Rules& rules);
void before_kip_207(Rules& rules);
void before_kip_279(Rules& rules);
void before_kip_320(Rules& rules);  // the brokers' half
void before_kip_380(Rules& rules);
void before_kip_841(Rules& rules);
void before_kafka_6082(Rules& rules);
void before_kafka_7128(Rules& rules);
void before_kafka_7152(Rules& rules);
void before_kafka_7164(Rules& rules);
void before_kafka_7415(Rules& rules);
void before_kafka_9839(Rules& rules);
void before_kafka_15021(Rules& rules);  // the high watermark
void before_kafka_15583(Rules& rules);

std::span<const Change> changes_until_2();  // the rows of changes.h up to 2.8

}  // namespace model
