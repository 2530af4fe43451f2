import type { Twins } from '../messages/own_texts'

/** The notes that the server writes into the log as "system", when something was too large for it. */
export const systemNotes: Twins = [
  ['交接班时未结事项过多，未能全部移交。其余事项请在待办中接手。',
    'Too many matters were open to hand all over. Take the others from the queue.'],
  ['同时收到的迟到短信确认过多，部分未能记入撤离令名单，请在相应的叫应记录中核对。',
    'Too many late confirmations came by SMS to enter all in the order’s list. Check its call list.'],
  ['已断开关系的站点达到 * 个。其他站点不再拒绝最早的站点 *（*），如仍需拒绝，请在各站点断开。',
    'Sites cut out: $1. Other sites no longer refuse the earliest, site $2 ($3). If they should, cut it out at each.'],
  ['TAK 设备“*”的标绘接收方或版本过多，最早的接收方不再收到修改和删除，请另行告知。',
    'A drawing of the TAK device “$1” has too many recipients or versions. The earliest get no more changes: tell them.'],
  ['* 的报告“*”已有 * 张照片，其余照片请在其消息中查看。',
    'The report “$2” of $1 has $3 photos already. See its messages for the others.'],
  ['同一灾种同时生效的预警过多，对“*”的回复未能计入其中每一条。',
    'Too many warnings of one hazard are in force, so the answer to “$1” doesn’t count for each of them.'],
  ['* 的交接记录每类最多列出 * 项未结事项，其余仍未办结，请在调度台查看。',
    'The hand-over of $1 lists at most $2 open matters of each kind. The others are still open: see the console.'],
  ['席位无人值守。发给值班室的消息最多列出 * 个接收方，其余调度员请在调度台查看。',
    'No position is staffed. A message to the duty room names at most $1 recipients. Others see it at the console.'],
]

export const callOffNote: Twins = [['解除撤离令：', 'Order to evacuate called off: ']]
