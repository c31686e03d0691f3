// Package browser tests the web page in Chromium. It is a module of its own, so that gendac does not depend on chromedp.
//
//	go test -C bench/browser -tags process .           # writes screenshots to bench/results/page
//	go test -C bench/browser -tags process . -readme   # also writes docs/operate/page.png
//
// The files testdata/axe* are unchanged from "npm pack axe-core@4.14.1".
package browser
