import { createHash } from 'node:crypto'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Plugin } from 'vite'

/** Every file that decides how the built page looks. A test in Go (embed_test.go) has the same list. */
const files = ['index.html', 'situation.html', 'partner.html', 'm.html', 'package.json',
  'package-lock.json', 'tsconfig.json', 'vite.config.ts']
const folders = ['build', 'public', 'src']

/** Writes the hashes of the sources beside the built page, in the format of sha256sum. */
export function sources(): Plugin {
  return {
    name: 'sources',
    apply: 'build',
    writeBundle({ dir }) {
      const inFolders = folders
        .flatMap((folder) => readdirSync(folder, { recursive: true, withFileTypes: true }))
        .filter((entry) => entry.isFile())
        .map((entry) => join(entry.parentPath, entry.name))
      const all = [...files, ...inFolders].map((f) => f.replaceAll('\\', '/')).sort()
      writeFileSync(dir + '.sha256', all.map((f) => `${createHash('sha256').update(readFileSync(f)).digest('hex')}  ${f}\n`).join(''))
    },
  }
}
