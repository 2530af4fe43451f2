package grouprobot

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"net/url"
	"strconv"
	"time"
)

// A group robot is a webhook that posts into a chat group. This file has what differs between the makers of the
// chat services: their limits, their error codes, and how a request is built and signed.

type object = map[string]any

// maker describes the robots of one chat service.
type maker struct {
	name string
	// hosts are the service's public servers. They only serve to catch a URL that is configured with the wrong
	// kind. Other hosts are allowed, since an office may run its own installation.
	hosts []string
	// octets limits a message's text. Where the maker limits the request to 20 KB, it leaves room for escapes.
	octets int
	// perMinute limits our messages. It is a little below the maker's limit, since the site may also post its own
	// faults to the same robot, and those are counted separately.
	perMinute int
	busyCodes []int // the error codes that mean "busy, try again later"; others are refusals
	request   func(text, secret string, now time.Time) (query url.Values, body object)
}

// makers is keyed by the kind in a robot's settings.
var makers = map[string]maker{
	"dingtalk": {name: "钉钉", hosts: []string{"oapi.dingtalk.com", "openplatform-pro.ding.zj.gov.cn"},
		octets: 4000, perMinute: 18, busyCodes: []int{-1, 130101, 410100, 660026}, request: dingTalkRequest},
	"wecom": {name: "企业微信", hosts: []string{"qyapi.weixin.qq.com"},
		octets: 2048, perMinute: 18, busyCodes: []int{-1, 45009, 45033}, request: weComRequest},
	"feishu": {name: "飞书", hosts: []string{"open.feishu.cn", "open.larksuite.com"},
		octets: 4000, perMinute: 90, busyCodes: []int{11232, 11233}, request: feishuRequest},
}

func dingTalkRequest(text, secret string, now time.Time) (query url.Values, body object) {
	if secret != "" {
		stamp := strconv.FormatInt(now.UnixMilli(), 10)
		query = url.Values{"timestamp": {stamp}, "sign": {sign(secret, stamp+"\n"+secret)}}
	}
	return query, object{"msgtype": "text", "text": object{"content": text}}
}

func weComRequest(text, _ string, _ time.Time) (url.Values, object) {
	return nil, object{"msgtype": "text", "text": object{"content": text}}
}

func feishuRequest(text, secret string, now time.Time) (url.Values, object) {
	body := object{"msg_type": "text", "content": object{"text": text}}
	if secret != "" {
		stamp := strconv.FormatInt(now.Unix(), 10)
		body["timestamp"], body["sign"] = stamp, sign(stamp+"\n"+secret, "") // the time is part of the key
	}
	return nil, body
}

func sign(key, message string) string {
	mac := hmac.New(sha256.New, []byte(key))
	mac.Write([]byte(message))
	return base64.StdEncoding.EncodeToString(mac.Sum(nil))
}
