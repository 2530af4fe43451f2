// Package matter stores what a site's dispatchers still owe. A matter gathers all that concerns one person or one
// incident: calls for help, texts, reports and calls. It waits, is taken by a named person, may be passed on, and ends
// when somebody ends it with a result, or when its cause is really over. DESIGN.md has the rules and their reasons.
//
// A Book keeps the matters in step with those objects. Package apply/matters runs it within each command, and
// duty/queue shows the open matters.
package matter
