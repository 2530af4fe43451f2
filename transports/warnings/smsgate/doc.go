// Package smsgate sends short texts (短信) through an operator's HTTP gateway, and takes its delivery reports
// and people's replies.
//
// Every operator names the fields differently, so the configuration describes the request, the answer and the
// callback. Texts are only ever values of JSON or of a form, and are never pasted into a body or a URL.
// Gateways that want each request signed need an adapter in between.
//
// Imported by cmd.
package smsgate
