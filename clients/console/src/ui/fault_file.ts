import { i18n } from '../i18n'
import { withFacts } from './fault_facts'

/** The mistakes in a YAML file, with the keys under refusal.file. Specific patterns come first. */
const mistakes: [RegExp, string][] = [
  [/there is no key/, 'unknown_key'], [/begins with a tab/, 'tab'], [/wide blank|Chinese keyboard/, 'wide'],
  [/chat programs/, 'fence'], [/file is empty or damaged/, 'empty'], [/^read configuration/, 'unreadable'],
  [/no such file|no such device|permission denied/, 'missing'], [/address already in use/, 'port'],
  [/twice|already defined/, 'twice'], [/is no number/, 'number'], [/^this is a rehearsal/, 'rehearsal'],
  [/\bline \d+/, 'syntax'],
]
/** The file's path, which stands before its first mistake. */
const PATH = /^\S*[/.]\S*(?:\.ya?ml|\/[^\s:]*): /
const KEY = /^([a-z_]+(?:\.[a-z_]+|\[\d+\])*)(?::| is | ")/

/** Words the server's English complaints about a file, one on each line: what is wrong, and where. */
export function mistakesIn(complaints: string): string[] {
  return [...new Set(complaints.split('\n').filter((line) => line.trim()).map((whole) => {
    const line = whole.replace(PATH, '')
    const mistake = mistakes.find(([pattern]) => pattern.test(line))?.[1] ?? 'wrong'
    return withFacts(i18n.global.t(`refusal.file.${mistake}`), line, KEY.exec(line)?.[1])
  }))]
}
