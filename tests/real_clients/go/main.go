// The client program for franz-go or sarama, as its argument says. application.py describes its input and output.
package main

import (
	"bufio"
	"fmt"
	"log"
	"os"
	"strings"
)

var (
	brokers     = strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")
	topic       = os.Getenv("TOPIC")
	group       = topic + "-readers"
	acks        = os.Getenv("ACKS")
	compression = os.Getenv("COMPRESSION")
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func sayAnswer(key any, err error) {
	if err == nil {
		fmt.Printf("acknowledged %s\n", key)
	} else {
		fmt.Printf("failed %s %v\n", key, err)
	}
}

func sayRead(key, value []byte, headers []string, partition int32) {
	fmt.Printf("read %s %s %s %d\n", key, value, strings.Join(headers, ","), partition)
}

func forEachRecord(send func(key, value string, headers [][]string)) {
	fmt.Println("ready")
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		words := strings.Fields(input.Text())
		var headers [][]string
		for _, header := range strings.Split(words[2], ",") {
			headers = append(headers, strings.Split(header, "="))
		}
		send(words[0], words[1], headers)
	}
}

func main() {
	map[string]func(){"franz-go": runFranz, "sarama": runSarama}[os.Args[1]]()
}
