package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
)

func main() {
	err := errors.New("usage: summary run LOG COMMAND... | summary left-out LOG")
	switch args := os.Args[1:]; {
	case len(args) > 2 && args[0] == "run":
		err = run(os.Stdout, args[1], args[2:])
	case len(args) > 1 && args[0] == "left-out":
		err = leftOut(os.Stdout, args[1:])
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// run fails if the command does.
func run(out io.Writer, logName string, command []string) error {
	log, err := os.Create(logName)
	if err != nil {
		return err
	}
	defer log.Close()
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Stderr = os.Stderr
	output, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	p := progress{out: out, held: map[string][]event{}}
	err = readEvents(io.TeeReader(output, log), p.add)
	if err := errors.Join(err, output.Close(), cmd.Wait()); err != nil {
		for _, name := range p.failed {
			fmt.Fprintln(out, "FAILED:", name)
		}
		return fmt.Errorf("the tests failed (all output is in %s): %w", logName, err)
	}
	return nil
}

func leftOut(out io.Writer, logNames []string) error {
	t := tally{passed: map[testID]bool{}, skipped: map[testID]bool{}, need: map[testID]string{}}
	for _, name := range logNames {
		log, err := os.Open(name)
		if err != nil {
			return err
		}
		if err := errors.Join(readEvents(log, t.add), log.Close()); err != nil {
			return err
		}
	}
	_, err := io.WriteString(out, t.String())
	return err
}
