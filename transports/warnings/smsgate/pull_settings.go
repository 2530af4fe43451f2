package smsgate

import (
	"errors"
	"fmt"
	"regexp"
	"time"
)

// PullSettings say how reports and replies are fetched, which needs no public address. All but Every are for 阿里云.
type PullSettings struct {
	Every    time.Duration `yaml:"every"`   // negative: never; 0: never, but see withOperator
	Reports  string        `yaml:"reports"` // the name of a queue
	Replies  string        `yaml:"replies"`
	URL      string        `yaml:"url"`       // of the queues
	TokenURL string        `yaml:"token_url"` // of the service that issues their keys
}

const usualPullEvery = 5 * time.Second

var queueName = regexp.MustCompile(`^[A-Za-z0-9-]{1,256}$`)

func (s Settings) checkPull() error {
	p := s.Pull
	if p == (PullSettings{}) || p.Every < 0 {
		return nil
	}
	errs := checkRules([]rule{
		{operatorOf(s.Kind).queues == nil, "pull: only aliyun and tencent offer it; use callback"},
		{p.Every < time.Second || p.Every > time.Minute, "pull.every: write 1s to 1m"},
		{s.Kind != kindAliyun && p != PullSettings{Every: p.Every}, "pull: only aliyun has queues"},
		{s.Kind == kindAliyun && (!queueName.MatchString(p.Reports) || !queueName.MatchString(p.Replies)),
			"pull: reports and replies name the queues, such as Alicom-Queue-123-SmsUp"},
	})
	for _, address := range []string{p.URL, p.TokenURL} {
		if err := s.peerAt(address).Check(); address != "" && err != nil {
			errs = errors.Join(errs, fmt.Errorf("pull: %w", err))
		}
	}
	return errs
}
