package main

import (
	"errors"
	"fmt"
	"log"
	"os"
	"runtime/trace"
	"time"
)

// traceLapses keeps the latest seconds of an execution trace. It returns a function that writes them to NAME-N.trace, for the Nth lapse.
func traceLapses(name string) (lapsed func(n int64), err error) {
	recorder := trace.NewFlightRecorder(trace.FlightRecorderConfig{MinAge: 3 * time.Second, MaxBytes: 64 << 20})
	write := func(n int64) error {
		file, err := os.Create(fmt.Sprintf("%s-%d.trace", name, n))
		if err != nil {
			return err
		}
		_, err = recorder.WriteTo(file)
		return errors.Join(err, file.Close())
	}
	return func(n int64) {
		go func() {
			if err := write(n); err != nil {
				log.Print(err)
			}
		}()
	}, recorder.Start()
}
