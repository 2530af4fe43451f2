package commands

import (
	"context"
	"time"

	"github.com/guantong-net/guantong/cmd/internal/cmdline"
	"github.com/guantong-net/guantong/transports/adapter/conformance"
)

func adapterCommand() cmdline.Command {
	t := conformance.Trial{Wait: 30 * time.Second, Keys: "."}
	return cmdline.Command{Name: "adapter", Summary: "Test a program that attaches a device.",
		Commands: []cmdline.Command{{
			Name: "test", Words: "[PROGRAM ARGUMENT ...]",
			Summary: "Hold an adapter to the protocol, and say what is wrong.",
			Details: "It plays the server, transmits, and stuns and revives the radio in -to. " +
				"Put -- before the program if that has options of its own.",
			Example: "guantong adapter test -role packets -to 7 -echo -- python3 adapter.py /dev/serial/by-id/usb-lora",
			Flags: []cmdline.Flag{
				cmdline.String((*string)(&t.Role), "role ROLE", "packets, handsets or radio, or several with commas"),
				cmdline.String(&t.Talkgroups, "talkgroups LIST", "the radio system's talkgroups, with commas"),
				cmdline.String(&t.To, "to ADDRESS", "the address or the handset to send to"),
				cmdline.Bool(&t.Echo, "echo", "the far side sends everything back, and that is compared"),
				cmdline.Duration(&t.Wait, "wait TIME", "how long to wait for the far side"),
				cmdline.String(&t.Listen, "listen ADDRESS", "wait here for an adapter on another machine"),
				cmdline.String(&t.Keys, "keys DIR", "where -listen keeps its certificate and token"),
			},
			Run: func(ctx context.Context, call cmdline.Call) error {
				t.Command = call.Words
				if err := t.Check(); err != nil {
					return cmdline.Usagef("%v", err)
				}
				return t.Run(ctx, call.Out)
			},
		}}}
}
