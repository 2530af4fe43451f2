// The server stores its own words in Chinese, since SMS, radios and older sites take them as they are.
// These are their English twins. In a pair, * stands for a name or a figure, which the English repeats as $1, $2, ….
export type Twins = [zh: string, en: string][]

/** The quotation comes second, so that a hurried reader doesn't obey it. */
export const calledOff = (given: string, quoted: string): string =>
  `CALLED OFF: the order to evacuate of ${given} no longer applies (it read: “${quoted}”). `
  + 'Other warnings and orders are not affected.'

/** The marks before a message that a partner gets, by the field that says the same. */
export const marks = {
  order: ['【撤离令：立即撤离】', '[Order: evacuate now] '], flash: ['【特急】', '[Flash] '],
} as const

/** The notes that the server puts around somebody's message or call for help. */
export const notes: Twins = [
  ['【发往 * 未能送达，转值班室】', '[Not delivered to $1, so passed to the duty room] '],
  ['【终端连不上*，由本站代收】', '[Taken by this site, since the terminal can’t reach $1] '],
  ['［写于 *月*日 *］', '[Written $1-$2 $3] '],
  ['（演练期间收到，可能是真实险情，请核实）', ' (Received during the exercise. It may be real: please verify.)'],
  ['（请核实：演练期间发出，演练结束后才收到）', ' (Please verify: sent during the exercise, received after its end.)'],
  ['（发出后对方服务器曾故障恢复，此内容可能已过时，请核实）',
    ' (The sender’s server was restored after this was sent. It may be outdated: please verify.)'],
  ['（此人此前的标绘或后送请求标为演练，随演练结束删除，请核实是否真实）',
    '(This person’s earlier drawings or requests are marked as exercise, and end with it. Verify whether they are real.)'],
  ['（求救后已移动，位置取自最后一次定位）', '(Has moved since the SOS. The location is the last fix.) '],
  ['（位置取自最后一次定位）', '(The location is the last fix.) '],
  ['该设备已不能登录，收不到回复，请电话联系', 'This device can’t log in, and gets no replies. Please telephone.'],
  ['请用电话或续报回复，不要回复本消息。', ' Answer by telephone or a follow-up report, not to this message.'],
]

/** Twins of texts that fill the whole first line. */
const firstLines = (twins: Twins): Twins => twins.map(([zh, en]) => [`^${zh}(?=\n|$)`, en])

/** What a phone's keys send. Each is matched only where the phone puts it, so typed sentences stay. */
export const phoneWords: Twins = [
  ...firstLines([
    ['请求支援', 'I need help here'], ['照片', 'Photo'], ['原图', 'Original'], ['语音留言', 'Voice note'],
    ['求救时的语音，请收听', 'Spoken during my call for help. Please listen'],
    ['对讲时信号不好，补发整段语音', 'The network failed while I talked. This is all that I said'],
  ]),
  ['^【平安】', '【Safe】'], ['^【道路中断】', '【Road cut】'], ['^【有人受伤】', '【Injured】'],
  ['^【需要物资】', '【Supplies needed】'], ['^【水位上涨】', '【Water rising】'], ['^【险情】', '【Danger】'],
  ['\n位置 (?=-?\\d+\\.\\d{5}, )', '\nAt '], ['（(\\d\\d:\\d\\d) 写）$', '(written $1)'],
]
