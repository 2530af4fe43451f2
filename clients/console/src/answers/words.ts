import { computed } from 'vue'
import { useSettings } from '../ui/settings'
import type { Answers, Statement } from '../wire/types'

// The console and the phone's page share these texts, so they aren't in texts.ts.
const zh = {
  title: '反馈', at_post: '已到岗', away: '未到岗', help: '需要支援', helped: '求助已结束', total: '累计转移人数',
  send: '报人数', village: '这是全村（社区）的合计', township: '这是全乡镇（街道）的合计',
  recorded: '已记录：', waiting: '等待送达：', comma: '，', digits: '人数请只填数字，或者留空',
  moved: (n: number, whole?: boolean) => `${whole ? '辖区合计' : ''}已转移 ${n} 人`,
}
const en: typeof zh = {
  title: 'Answers', at_post: 'At my post', away: 'Not at my post', help: 'Need help', helped: 'No longer need help',
  total: 'People evacuated so far', send: 'Report', village: 'For the whole village',
  township: 'For the whole township', recorded: 'Recorded: ', digits: 'Type only digits, or nothing',
  waiting: 'Not yet delivered: ', comma: ', ', moved: (n, whole) => `${n} evacuated${whole ? ' in the whole area' : ''}`,
}
export const answerWords = computed(() => (useSettings().locale === 'en' ? en : zh))

/** Reads a typed number of people, such as ３５人. */
export function peopleIn(typed: string): number | undefined {
  const digits = /^(\d{1,5}) ?人?$/.exec(typed.normalize('NFKC').trim())?.[1]
  return digits === undefined ? undefined : Number(digits)
}

export const statementOf = ({ at_post, moved, help }: Answers = {}): Statement =>
  ({ at_post: at_post && at_post.value > 0, moved: moved?.value, whole: moved?.whole, help: help && help.value > 0 })

export function wordsOf({ at_post, moved, whole, help }: Statement): string {
  const w = answerWords.value
  return [
    at_post !== undefined && (at_post ? w.at_post : w.away),
    moved !== undefined && w.moved(moved, whole),
    help !== undefined && (help ? w.help : w.helped),
  ].filter(Boolean).join(w.comma)
}
