import type { Refusals } from './table'

/** Refusals of messages, alerts, orders, reports and plans. */
export const duty: Refusals = {
  bad_precedence: ['没有这个紧急程度', 'There is no such precedence'],
  bad_lifetime: [
    '有效期过长：消息最长 366 天，特急、特提最长 72 小时',
    'The lifetime is too long: at most 366 days, and 72 hours for flash messages',
  ],
  bad_receipt: ['回执的状态或顺序不对', 'The receipt’s states are unknown or out of order'],
  receipt_unknown: ['还没有这条回执', 'There is no such receipt yet'],
  unrecorded: ['回执还没有记录下来，请稍后再试', 'The receipt isn’t recorded yet. Try again shortly'],
  delivery_unknown: ['没有这条消息、撤离令或已签发的报告', 'There is no such message, order or signed report'],
  bad_alert: ['求救缺少编号、时间或求救人', 'The SOS lacks its ID, time or caller'],
  alert_taken: [
    '值班员已接警。如是误报，请直接告诉值班员', 'A dispatcher has taken the SOS. Tell them if it was a mistake',
  ],
  other_alert: ['这个编号属于另一条求救', 'This ID belongs to another SOS'],
  not_concerned: ['该站点与这条求救无关', 'That site has no part in this SOS'],
  bad_calls: [
    '一条求救最多请 32 个站点接警，且须是相关站点',
    'At most 32 sites are asked to take an SOS, and only those concerned',
  ],
  too_many_alerts: [
    '来自该站点的未解除求救已到上限，请先处置', 'Too many alerts of that site are open. Deal with them first',
  ],
  item_unknown: ['待办中已没有这一项', 'The queue no longer has this item'],
  empty_order: ['请填写撤离令的内容', 'Enter the order’s text'],
  group_missing: ['请至少选择一个通话组', 'Choose at least one group'],
  order_followed: [
    '该组随后收到了撤离令，为免误解，不再播报解除',
    'The group has got an order to evacuate since, so the all-clear isn’t announced',
  ],
  bad_roll_call: ['点名须有人员，同时呼叫 1–50 路', 'A roll-call needs people, and 1 to 50 lines'],
  roll_call_under_way: ['已有点名正在进行，请等它结束', 'A roll-call is under way. Wait for its end'],
  roll_call_unknown: ['这次点名已结束，或不在本节点进行', 'That roll-call is over, or runs at another node'],
  bad_entry: ['不能写入这类值班记录', 'An entry of this kind can’t be written'],
  entry_unknown: ['没有这条值班记录', 'There is no such entry'],
  entry_not_written: ['只能更正值班员手写的记录', 'Only what a dispatcher has written can be corrected'],
  bad_item: ['这项内容不能归入事件', 'This can’t belong to an incident'],
  item_stays: ['事件的变更记录不能移出', 'The record of an incident’s changes stays in it'],
  result_early: ['处置结果在办结事件时填写', 'The outcome is entered when the incident is closed'],
  merge_itself: ['请选择另一个事件来合并', 'Choose another incident to merge with'],
  bad_level: [
    '级别须为 1–4 级；预案中每级只能写一次，持续性的步骤不能放在响应结束时',
    'A level is 1 to 4. A plan describes each once, and a lasting step can’t run at the response’s end',
  ],
  'report_unknown chain_unknown': ['没有这份报告', 'There is no such report'],
  report_unsigned: ['报告尚未签发', 'The report isn’t signed yet'],
  reports_waiting: [
    '您已有多份报告等待值班员处理，请致电值班室', 'Several of your reports wait for a dispatcher. Call the duty room',
  ],
  report_invalid: ['报告的内容不符合窄带报文的格式', 'The report doesn’t fit the form for thin links'],
  bad_count: ['统计项不存在，或数字不在 0–1048575 之间', 'The count is unknown, or isn’t 0 to 1,048,575'],
  bad_details: ['一份报告最多 16 项补充信息', 'A report has at most 16 details'],
  bad_kind: ['事件类型代码须为 1–5 位数字或大写字母', 'An event code has 1 to 5 digits and capital letters'],
  bad_stage: [
    '阶段无效：报告须为初报、续报或终报，求救不能再向上升级',
    'The stage is invalid: a report is first, follow-up or final, and an SOS can’t escalate further',
  ],
  bad_supply: [
    '保障项不存在，或状态不是正常、部分中断、中断之一', 'The supply is unknown, or isn’t working, partly cut or cut',
  ],
  bad_limits: ['每个级别都须有报送时限，最长 7 天', 'Each level needs a time limit of at most 7 days'],
  bad_signers: ['签发人最多 64 人', 'At most 64 users sign reports'],
  bad_signoff: [
    '签发须针对一条预警或一个响应级别，最多 16 名签发人，最长等待 1 小时',
    'A sign-off is for one warning or level, has at most 16 signers, and waits at most an hour',
  ],
  bad_plan: ['预案须有 1–200 个步骤，最多 100 个角色', 'A plan has 1 to 200 steps, and at most 100 roles'],
  bad_step_kind: ['没有这种步骤', 'There is no such kind of step'],
  bad_step_time: ['步骤的时间须在 30 天以内', 'A step’s times are at most 30 days'],
  bad_outcome: ['处置结果无效或过长', 'The outcome is unknown or too long'],
  plan_unknown: ['没有这个预案或这个版本', 'There is no such plan, or version of it'],
  run_unknown: ['没有这次响应', 'There is no such response'],
  step_unknown: ['没有这个步骤', 'There is no such step'],
  run_full: [
    '一次响应最多 1000 个步骤、调整级别 100 次，请结束后重新启动',
    'A response has at most 1000 steps and 100 changes of level. End it and start again',
  ],
  too_many_plans: ['预案最多 100 个，请先删除不用的', 'A site has at most 100 plans. Delete one first'],
  too_many_runs: ['最多同时执行 16 个预案', 'At most 16 plans run at once'],
  too_many_names: [
    '名单或区划一次选得过多（名单最多 200 项）', 'Too many names or divisions at once (a list has at most 200)',
  ],
  exercise_unknown: ['没有这次演练', 'There is no such exercise'],
  bad_inject: [
    '演练情况须为消息（有文字，1–64 个收件人）或求救（最多一个组），时间在 7 天以内',
    'An exercise’s event is a message (a text, 1 to 64 recipients) or an SOS (one group at most), within 7 days',
  ],
  inject_unknown: ['演练脚本中没有这条情况', 'The scenario has no such event'],
  too_many_injects: ['演练脚本最多 200 条情况', 'A scenario has at most 200 events'],
  not_in_exercise: ['该通道不参加演练', 'This outlet isn’t part of the exercise'],
  bad_timeline: ['请选择要复盘的事件、响应、演练或时段', 'Choose an incident, a response, an exercise or a period'],
  bad_checkup: [
    '检查项目无效：最多 500 个节点，每项说明最多 200 字节',
    'The checkup is invalid: it has at most 500 nodes, and 200 bytes for each text',
  ],
  bad_tak_items: [
    'TAK 标绘的编号过长，或一次超过 500 项', 'A TAK item’s ID is too long, or there are more than 500 at once',
  ],
  link_expired: ['链接已过期，请索取新的', 'The link has expired. Ask for a new one'],
  link_revoked: ['链接已被撤销，请索取新的', 'The link was revoked. Ask for a new one'],
}
