// Package webhook posts each warning as JSON to another system.
//
// Requests are signed as Standard Webhooks 1.0 describes, so its libraries verify them. The header webhook-id
// is the same when a message is sent again. Imported by cmd.
package webhook
