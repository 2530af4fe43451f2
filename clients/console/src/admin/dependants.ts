import { i18n } from '../i18n'
import { ask } from '../ui/ask'
import { attempt } from '../ui/fault'
import { all } from '../wire/http'
import type { Dependant } from '../wire/types'

const MAX_NAMED = 8

/** A line for each kind of dependant. */
function linesOf(list: Dependant[]): string[] {
  const { t } = i18n.global
  return [...new Set(list.map((d) => d.kind))].map((kind) => {
    const names = list.filter((d) => d.kind === kind).map((d) => d.name)
    const more = names.length > MAX_NAMED ? ` (+${names.length - MAX_NAMED})` : ''
    return t(`admin.dependant.${kind}`, { names: names.slice(0, MAX_NAMED).join('、') + more })
  })
}

/** Asks whether to delete or revoke a user (by name) or something with a number, and says what relies on it. */
export async function askToDelete(object: string | number, question: string, yes: string): Promise<boolean> {
  const path = typeof object === 'string' ? `/users/${encodeURIComponent(object)}` : `/numbers/${object}`
  let list: Dependant[] = []
  if (!await attempt(async () => { list = await all<Dependant>(`${path}/dependants`) })) return false
  return ask([question, ...linesOf(list)].join('\n'), yes, true)
}
