// Texts of the received warnings that were set aside.
export const zh = {
  arrivals: {
    decide: '处理', release: '立即转发', dismiss: '不予转发', area: '转发到',
    narrow: '选择仍需预警的区域…', release_all: '转发并结束原预警', ends_all: '原预警将在全部区域结束，包括这份通知里可能除外的地方。',
    own_area: '不选则按上面列出的区域；勾选后只按勾选的区域。', everybody: '不选则发给所有可能在区域内的人，包括位置不明的人和下级站点。',
    origin: '{sent} 发布，来自 {source}', others: '收到的其他预警…', none: '没有',
    imported: '{n} 条没有发出：{why}', empty_file: '文件里没有预警',
    state: { shown: '仅供查看', folded: '外地或过期的', closed: '重复或已处理的' },
    why: {
      elsewhere: '不在本辖区', old: '已经过期', rule: '按来源的规则，未自动发出', unplaced: '无法确定涉及哪些区域',
      maybe_old: '可能已过期，请核对发布时间', ambiguous: '无法确定对应哪条预警，转发将结束所有相关预警',
      duplicate: '已从其他来源收到', replaced: '已被更新或解除', lifts_nothing: '所解除的预警不在本站生效',
      partial: '可能只解除或降级了一部分，原预警仍有效',
      differs: '已按另一来源发出，但这份表明仍有预警生效。请核对；转发不会恢复已结束的预警，须另行发布',
      fuller: '此前只发出了标题，这份有正文和防御指南。转发即补发；区域以这份为准',
      released: '已转发', dismissed: '已决定不予转发', narrowed: '已通过更新原预警执行',
    },
  },
  reason: {
    arrival_decided: '这条预警已经处理过，或已被更新、解除', area_elsewhere: '原有区域不在本辖区，请选择转发区域',
    hold_needs_upgrade: '所有节点升级后才能暂存预警',
  },
  action: { notice_pass_on: '转发收到的预警', notice_dismiss: '关闭收到的预警' },
}

export const en: typeof zh = {
  arrivals: {
    decide: 'Decide', release: 'Forward now', dismiss: 'Dismiss',
    narrow: 'Choose where it still holds…', release_all: 'Forward, and end it',
    ends_all: 'The warning will end everywhere, also in any place that this bulletin excepts.',
    area: 'Forward to', own_area: 'A choice replaces the area above.',
    everybody: 'Without a choice it goes to everybody who may be in its area, and to the sites below.',
    origin: 'Issued {sent}, from {source}', others: 'Other received warnings…', none: 'None',
    imported: '{n} not sent: {why}', empty_file: 'The file has no warnings',
    state: { shown: 'Shown only', folded: 'Elsewhere or old', closed: 'Repeated or decided' },
    why: {
      elsewhere: 'Outside our area', old: 'Out of date', rule: 'Not sent, by the rule of its source',
      unplaced: 'Its area is unclear', maybe_old: 'It may be out of date: check when it was issued',
      ambiguous: 'It matches several warnings; forwarding it ends them all', duplicate: 'Already received from another source',
      replaced: 'Updated or lifted since', lifts_nothing: 'It lifts no warning that is in force here',
      partial: 'It may lift or lower only a part, so the warning stands',
      fuller: 'Only its headline went out. Forward this copy to send its full text to its own area',
      differs: 'Another copy went out, but this one keeps a warning in force. If that has ended, issue it anew',
      released: 'Forwarded', dismissed: 'Dismissed', narrowed: 'Carried out by an update of the warning',
    },
  },
  reason: {
    arrival_decided: 'This warning was decided, updated or lifted already',
    area_elsewhere: 'Its area is outside ours: choose one',
    hold_needs_upgrade: 'Warnings can be held once all nodes are upgraded',
  },
  action: { notice_pass_on: 'Passed a received warning on', notice_dismiss: 'Closed a received warning' },
}
