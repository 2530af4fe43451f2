package console

import (
	"embed"
	"io/fs"
)

// help holds the guides in Chinese. Their links are relative, because the packages also install them as files.
//
//go:embed help
var help embed.FS

// movedPages maps other addresses of the guides to their pages.
var movedPages = map[string]string{"/help": "/help/", "/first-hour.html": "/help/dispatcher.html"}

func addHelp(pages map[string]lazyPage, edit func(string, []byte) []byte) error {
	names, err := fs.Glob(help, "help/*")
	for _, name := range names {
		pages["/"+name] = readLater(help, name, edit)
	}
	pages["/help/"] = pages["/help/index.html"]
	return err
}
