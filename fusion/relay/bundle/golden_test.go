package bundle_test

import (
	"bytes"
	"testing"

	"github.com/guantong-net/guantong/fusion/relay/bundle"
)

// The bundles of RFC 9173 Appendix A.
const (
	rfcPrimary = "88070000820282010282028202018202820201820018281a000f4240"
	rfcPayload = "85010100005823526561647920746f2067656e657261746520612033322d62797465207061796c6f6164"
	rfcPlain   = "9f" + rfcPrimary + rfcPayload + "ff"
	rfcAge     = "85070200004319012c"

	rfcSigned = "9f" + rfcPrimary + `850b0200005856810101018202820201828201078203008181820158403bdc69b3a34a2b5d3a
		8554368bd1e808f606219d2a10a846eae3886ae4ecc83c4ee550fdfb1cc636b904e2f1a73e303dcd4b6ccece003e95e8164dcc89a156e1` + rfcPayload + "ff"

	rfcSealed = "9f" + rfcPrimary + `850c02010058508101020182028202018482014c5477656c76653132313231328202018203581869c411276fecddc4780df42c8a2af8
		9296fabf34d7fae7008204008181820150efa4b5ac0108e3816c5606479801bc04
		850101000058233a09c1e63fe23a7f66a59c7303837241e070b02619fc59c5214a22f08cd70795e73e9aff`

	rfcTwoSources = "9f" + rfcPrimary + `850b030000585c8200020101820282030082820105820300828182015820cac6ce8e4c5dae57988b757e49a6dd1431dc04763541b28
		45098265bc817241b81820158203ed614c0d97f49b3633627779aa18a338d212bf3c92b97759d9739cd50725596
		850c04010058348101020182028202018382014c5477656c76653132313231328202018204008181820150efa4b5ac0108e3816c5606479801bc04` +
		rfcAge + `850101000058233a09c1e63fe23a7f66a59c7303837241e070b02619fc59c5214a22f08cd70795e73e9aff`

	rfcBoth = "9f" + rfcPrimary + `850b030000584643 8ed6208eb1c1ffb94d952175167df0902902064a2983910c4fb2340790bf420a7d1921d5bf7c4721e02ab87a93ab1e0b75c
		f62e4948727c8b5dae46ed2af05439b88029191
		850c0201005849820301020182028202018382014c5477656c76653132313231328202038204078281820150220ffc45c8a901999ecc60991dd78b2981820150d2c51
		cb2481792dae8b21d848cede99b
		8501010000582390eab6457593379298a8724e16e61f837488e127212b59ac91f8a86287b7d07630a122ff`

	rfcHMACKey = "1a2b1a2b1a2b1a2b1a2b1a2b1a2b1a2b"
	rfcAES128  = "71776572747975696f70617364666768"
	rfcAES256  = rfcAES128 + rfcAES128
)

func wantEncoding(t *testing.T, b *bundle.Bundle, want string) {
	t.Helper()
	if got := encode(t, b); !bytes.Equal(got, unhex(t, want)) {
		t.Errorf("got  %x\nwant %x", got, unhex(t, want))
	}
}

func wantPassed(t *testing.T, all []bundle.Outcome, err error, want int) {
	t.Helper()
	n := 0
	for _, o := range all {
		if o.Result == bundle.Passed {
			n++
		}
	}
	if err != nil || n != want || len(all) != want {
		t.Errorf("%v, %v: want %d passed", all, err, want)
	}
}

func TestRFC9173ExamplesReadAndWriteTheSame(t *testing.T) {
	for _, example := range []string{rfcPlain, rfcSigned, rfcSealed, rfcTwoSources, rfcBoth} {
		wantEncoding(t, decode(t, unhex(t, example)), example)
	}
	b := bundle.New(bundle.Primary{
		Destination: bundle.IPN(1, 2), Source: bundle.IPN(2, 1), ReportTo: bundle.IPN(2, 1), Created: bundle.Timestamp{Seq: 40}, Lifetime: 1000000,
	}, []byte("Ready to generate a 32-byte payload"))
	wantEncoding(t, b, rfcPlain)
}

func TestRFC9173ExampleOneSimpleIntegrity(t *testing.T) {
	b, key := decode(t, unhex(t, rfcSigned)), unhex(t, rfcHMACKey)
	all, err := b.Verify(fixedKeys(key))
	wantPassed(t, all, err, 1)
	wantEncoding(t, b, rfcSigned)
	all, err = b.Accept(fixedKeys(key))
	wantPassed(t, all, err, 1)
	wantEncoding(t, b, rfcPlain)
}

func TestRFC9173ExampleTwoConfidentialityWithKeyWrap(t *testing.T) {
	b := decode(t, unhex(t, rfcSealed))
	all, err := b.Accept(fixedKeys(unhex(t, rfcAES128)))
	wantPassed(t, all, err, 1)
	wantEncoding(t, b, rfcPlain)
}

func TestRFC9173ExampleThreeTwoSources(t *testing.T) {
	b := decode(t, unhex(t, rfcTwoSources))
	all, err := b.Verify(fixedKeys(unhex(t, rfcHMACKey)))
	wantPassed(t, all, err, 2)
	all, err = b.Accept(func(op bundle.Operation) [][]byte {
		if op.Source == bundle.IPN(2, 1) {
			return [][]byte{unhex(t, rfcAES128)}
		}
		return [][]byte{unhex(t, rfcHMACKey)}
	})
	wantPassed(t, all, err, 3)
	wantEncoding(t, b, "9f"+rfcPrimary+rfcAge+rfcPayload+"ff")
}

func TestRFC9173ExampleFourSignedAndSealed(t *testing.T) {
	all, err := decode(t, unhex(t, rfcBoth)).Verify(fixedKeys(unhex(t, rfcHMACKey)))
	wantPassed(t, all, err, 0)
	got := decode(t, unhex(t, rfcBoth))
	all, err = got.Accept(func(op bundle.Operation) [][]byte {
		if op.Service == bundle.ConfidentialityBlock {
			return [][]byte{unhex(t, rfcAES256)}
		}
		return [][]byte{unhex(t, rfcHMACKey)}
	})
	wantPassed(t, all, err, 3)
	wantEncoding(t, got, rfcPlain)
}
