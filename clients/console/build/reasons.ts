import type { Plugin } from 'vite'
import { runnerImport } from 'vite'

const PREFIX = 'virtual:reasons-'
/** The built file is named after the last part. It mustn't begin with _, since go:embed leaves such files out. */
const RESOLVED = '\0virtual/reasons-'
type Table = Record<string, { reason: Record<string, string> }>

/** Makes a module of each language's texts of refusals, so that a phone gets them without the desk's other texts. */
export function reasons(): Plugin {
  let table: Promise<{ module: Table }> | undefined
  return {
    name: 'reasons',
    resolveId: (id) => (id.startsWith(PREFIX) ? RESOLVED + id.slice(PREFIX.length) : undefined),
    async load(id) {
      if (!id.startsWith(RESOLVED)) return undefined
      table ??= runnerImport<Table>('./src/i18n/table.ts')
      return `export default ${JSON.stringify((await table).module[id.slice(RESOLVED.length)].reason)}`
    },
  }
}
