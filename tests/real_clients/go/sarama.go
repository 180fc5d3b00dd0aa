package main

import (
	"context"
	"log"
	"time"

	"github.com/IBM/sarama"
)

type saramaReader struct{}

func (saramaReader) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (saramaReader) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (saramaReader) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for message := range claim.Messages() {
		var headers []string
		for _, header := range message.Headers {
			headers = append(headers, string(header.Key)+"="+string(header.Value))
		}
		sayRead(message.Key, message.Value, headers, message.Partition)
		session.MarkMessage(message, "")
	}
	return nil
}

func runSarama() {
	config := sarama.NewConfig()
	config.Producer.Return.Successes = true
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	if required, found := map[string]sarama.RequiredAcks{"0": 0, "1": 1, "all": -1}[acks]; found {
		config.Producer.RequiredAcks = required
	}
	if compression != "" {
		check(config.Producer.Compression.UnmarshalText([]byte(compression)))
	}
	producer, err := sarama.NewAsyncProducer(brokers, config)
	check(err)
	consumer, err := sarama.NewConsumerGroup(brokers, group, config)
	check(err)
	defer consumer.Close()
	go func() {
		for {
			select {
			case message := <-producer.Successes():
				sayAnswer(message.Key, nil)
			case failure := <-producer.Errors():
				sayAnswer(failure.Msg.Key, failure.Err)
			}
		}
	}()
	go func() {
		for {
			if err := consumer.Consume(context.Background(), []string{topic}, saramaReader{}); err != nil {
				log.Print(err)
				time.Sleep(time.Second)
			}
		}
	}()
	forEachRecord(func(key, value string, headers [][]string) {
		message := &sarama.ProducerMessage{Topic: topic, Key: sarama.StringEncoder(key), Value: sarama.StringEncoder(value)}
		for _, pair := range headers {
			message.Headers = append(message.Headers, sarama.RecordHeader{Key: []byte(pair[0]), Value: []byte(pair[1])})
		}
		producer.Input() <- message
	})
}
