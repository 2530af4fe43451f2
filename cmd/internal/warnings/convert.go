package warnings

import (
	"flag"
	"fmt"

	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/fusion/warning/capxml"
	"github.com/guantong-net/guantong/transports/warnings/broadcast"
)

// convert writes one file's warning as CAP or as broadcast packets.
func (c Command) convert(args []string) error {
	flags := flag.NewFlagSet("convert", flag.ContinueOnError)
	format := flags.String("to", "", "")
	signerFile := flags.String("signer", "", "")
	var packets packetOptions
	packets.declare(flags)
	files, err := c.parse(flags, args)
	if err != nil {
		return err
	}
	if len(files) != 1 || (*format != "cap" && *format != "ebm") {
		return c.usageError("convert needs -to cap or -to ebm, and one file")
	}
	flags.Visit(func(f *flag.Flag) {
		if *format == "cap" && f.Name != "to" && f.Name != "signer" {
			err = c.usageError("-%s is for -to ebm only", f.Name)
		}
	})
	if err != nil {
		return err
	}
	signer, err := readKey(*signerFile, broadcast.ParsePublicKey)
	if err != nil {
		return err
	}
	messages := readMessages(files[0], signer)
	m := messages[0]
	switch {
	case len(messages) > 1:
		return fmt.Errorf("%s has %d messages, and convert takes one", files[0], len(messages))
	case m.Err != nil:
		return fmt.Errorf("%s: refused: %s", files[0], input.Visible(errorText(m.Err)))
	}
	c.printNotes(m.Notes)
	if m.packet != nil && len(m.packet.Attachments) > 0 {
		c.printNotes(warning.Notes{"the packet's sound files were left out"})
	}
	if *format == "ebm" {
		return c.writePackets(m.Warning, packets)
	}
	text, notes, err := capxml.Write(m.Warning)
	if err != nil {
		return err
	}
	c.printNotes(notes)
	_, err = c.Out.Write(text)
	return err
}

func (c Command) printNotes(notes warning.Notes) {
	for _, note := range notes {
		_, _ = fmt.Fprintln(c.Err, "note:", input.Visible(note))
	}
}
