package smsgate

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion/notify"
)

// Account is the account at a built-in operator. Its secret is in Settings.SecretFile.
type Account struct {
	Kind      string       `yaml:"kind"`   // mas, aliyun, tencent or huawei; empty: Settings describe the operator
	KeyID     string       `yaml:"key_id"` // apId, AccessKey ID, SecretId or APP_Key
	Sender    string       `yaml:"sender"` // MAS's ecName, 腾讯云's SdkAppId, or 华为云's channel number
	Sign      string       `yaml:"sign"`   // the approved signature (签名), or MAS's code for it
	Region    string       `yaml:"region"`
	Templates []Template   `yaml:"templates"`
	Pull      PullSettings `yaml:"pull"`
}

// operator is a built-in kind of gateway.
type operator struct {
	url, region    string
	variableLength int // in characters
	answer         AnswerSettings
	callback       CallbackSettings
	meanings       map[string]string // of the codes that come without words
	numberLimits   []string          // the codes for a number that has got too many texts
	numberPause    time.Duration     // the shortest period of those limits
	send           func(*Gateway, message, stamp) request
	queues         func(*Gateway) ([]queue, error) // nil: reports and replies can't be pulled
}

const (
	kindMAS     = "mas"
	kindAliyun  = "aliyun"
	kindTencent = "tencent"
	kindHuawei  = "huawei"
)

func operatorOf(kind string) operator {
	switch kind {
	case kindMAS:
		return mas()
	case kindAliyun:
		return aliyun()
	case kindTencent:
		return tencent()
	case kindHuawei:
		return huawei()
	}
	return operator{}
}

// withOperator fills in what a built-in kind knows. The configuration may add codes for "later" and "no money".
func (s Settings) withOperator() Settings {
	o := operatorOf(s.Kind)
	if o.send == nil {
		return s
	}
	o.answer.Later = append(o.answer.Later, s.Answer.Later...)
	o.answer.NoCredit = append(o.answer.NoCredit, s.Answer.NoCredit...)
	o.callback.TokenFile, o.callback.URL = s.Callback.TokenFile, s.Callback.URL
	s.URL, s.Region, s.Answer, s.Callback = cmp.Or(s.URL, o.url), cmp.Or(s.Region, o.region), o.answer, o.callback
	if s.Kind == kindTencent && s.Callback.TokenFile == "" { // or a reply that asks for help would reach nobody
		s.Pull.Every = cmp.Or(s.Pull.Every, usualPullEvery)
	}
	s.Templates = slices.Clone(s.Templates)
	for i, t := range s.Templates {
		s.Templates[i].Characters = cmp.Or(t.Characters, o.variableLength)
	}
	return s
}

func (s Settings) checkAccount() error {
	c := s.Callback
	if s.Kind == "" {
		used := s.KeyID+s.Sender+s.Sign+s.Region+c.URL != "" || len(s.Templates) > 0 ||
			s.Pull != PullSettings{Every: min(s.Pull.Every, 0)}
		return checkRules([]rule{{used, "key_id, sender, sign, region, templates, pull and callback.url need a kind"}})
	}
	if operatorOf(s.Kind).send == nil {
		return errors.New("kind: write mas, aliyun, tencent or huawei")
	}
	errs := checkRules([]rule{
		{s.KeyID == "" || s.SecretFile == "", "key_id and secret_file: name the account's key and its secret"},
		{s.Sender == "" && s.Kind != kindAliyun, "sender: write the ecName, the SdkAppId or the channel's number"},
		{s.Sign == "" && s.Kind != kindHuawei, "sign: write the signature that the operator has approved"},
		{strings.ContainsAny(s.Sign, "【】"), "sign: leave out the brackets"},
		{len(s.Templates) == 0 && s.Kind != kindMAS, "templates: this operator sends only approved templates"},
		{len(s.Templates) > maxTemplates, "templates: write at most 50"},
		{len(s.Fields) > 0 || s.Format+s.TokenFile+s.Answer.Status+c.ID+c.Status+c.Text+c.Response != "",
			"fields, format, token_file and the fields of answer and callback aren't for a gateway with a kind"},
		{(c.URL != "") != (s.Kind == kindHuawei && c.TokenFile != ""),
			"callback.url: only huawei has it, and needs it together with callback.token_file"},
	})
	if err := s.peerAt(c.URL).Check(); c.URL != "" && err != nil {
		errs = errors.Join(errs, fmt.Errorf("callback: %w", err))
	}
	for i, t := range s.withOperator().Templates {
		if err := t.check(s.Kind == kindAliyun); err != nil {
			errs = errors.Join(errs, fmt.Errorf("templates[%d]: %w", i, err))
		}
	}
	return errors.Join(errs, s.checkPull())
}

const noReplies = "without pull or callback, no delivery report and no reply arrives"

func (s Settings) hearsReplies() bool {
	return s.Callback.TokenFile != "" || s.withOperator().Pull.Every > 0
}

// Notes lists what a built-in gateway won't be able to do, although its settings are valid.
func (s Settings) Notes() (notes []string) {
	if s.Kind != "" && !s.hearsReplies() {
		notes = append(notes, noReplies)
	}
	var missing []notify.Purpose
	for _, p := range []notify.Purpose{notify.ForWarning, notify.ForLifting, notify.ForCallList, notify.ForStandIn,
		notify.ForExercise, notify.ForProblem, notify.ForCheckup} {
		if len(s.templatesFor(p)) == 0 && s.Kind != "" && s.Kind != kindMAS {
			missing = append(missing, p)
		}
	}
	if len(missing) > 0 {
		notes = append(notes, fmt.Sprintf("no template is for %v, so those texts need another gateway", missing))
	}
	for _, t := range s.withOperator().Templates {
		notes = append(notes, t.notes()...)
	}
	return notes
}
