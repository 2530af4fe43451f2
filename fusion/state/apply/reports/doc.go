// Package reports applies the commands of incident reports: their drafts and deadlines, and their way to the site above.
package reports
