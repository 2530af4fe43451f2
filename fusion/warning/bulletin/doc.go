// Package bulletin reads what a weather office says about its warnings in Chinese prose, and reports the first clause
// that it doesn't understand. A clause about warnings must fit a small grammar, word for word. Any other must be
// recognisable as a report on the weather, a request or a signature. The intake (package notify) lets a bulletin end
// or lower a warning only if all clauses are understood.
package bulletin
