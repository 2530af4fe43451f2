// Texts of single radios: their states, the commands to them, and their owners.
export const zh = {
  radios: {
    title: '电台', one: '电台 {radio}', of: '{who}（电台 {radio}）',
    state: { registered: '在网', left: '已离网', unknown: '状态不明' }, stunned: '已遥晕', stun_owed: '待遥晕',
    heard: '最近活动：{ago}', never_heard: '尚无活动', place: '{at} 电台位于北纬 {lat}、东经 {lon}（不是使用人的位置）',
    verb: { call: '单呼', check: '在线检测', locate: '位置上拉', stun: '遥晕', revive: '复活' },
    waiting: '{verb}：正在等待电台应答…', failed: '{verb}未成功：{why}',
    done: { check: '电台已应答，在线', locate: '已收到电台的位置', stun: '电台已确认遥晕', revive: '电台已确认复活' },
    unconfirmed: {
      stun: '遥晕未确认：{why}。该电台可能仍能收听和发射。系统不再向它发短信，并会继续下发遥晕；如已找回，请点“复活”。',
      revive: '复活未确认：{why}。该电台可能仍不能使用，请稍后再试。',
    },
    stun_sure: '遥晕{who}的电台 {radio}？\n复活之前，这部电台不能通话，也可能无法求救。',
    stun_unowned_sure: '遥晕电台 {radio}（未登记使用人）？\n复活之前，这部电台不能通话，也可能无法求救。',
    unowned: '未登记电台', find: '电台号', give: '指定使用人', owner: '使用人', given: '电台 {radio} 已登记给{who}',
    unowned_hint: '这些电台有过活动，但通讯录里没有使用人。',
    unowned_ask_admin: '这些电台有过活动，但通讯录里没有使用人。请系统管理员登记。',
    taken_from: '{radio} 现登记在{who}名下，保存后将从其名下移除。', take: '转移并保存',
  },
  field: { radios: '电台号', radios_all: '电台号、北斗卡号（如 7012345、PDT:7012346、北斗:242407）' },
  action: { radio_check: '电台在线检测', radio_locate: '电台位置上拉', radio_stun: '遥晕电台', radio_revive: '复活电台' },
  right: { stun: '遥晕、复活电台' },
  changed: { radios: '电台号' },
  reason: {
    radio_silent: '电台没有应答', radio_refused: '电台系统拒绝执行', radio_cannot: '该电台系统不支持此操作',
    bad_radio: '电台号须为 20 位以内的数字，前面可加系统名和冒号，如 PDT:7012345',
    too_many_radios: '每人最多 8 个电台号（含北斗卡号）', gateway_down: '网关中断',
  },
}

export const en: typeof zh = {
  radios: {
    title: 'Radios', one: 'Radio {radio}', of: '{who} (radio {radio})',
    state: { registered: 'registered', left: 'has left', unknown: 'state unknown' }, stunned: 'stunned', stun_owed: 'stun pending',
    heard: 'last heard: {ago}', never_heard: 'not heard yet',
    place: '{at}: the radio, not its owner, was at {lat} N, {lon} E',
    verb: { call: 'Private call', check: 'Check', locate: 'Locate', stun: 'Stun', revive: 'Revive' },
    waiting: '{verb}: waiting for the radio…', failed: '{verb} failed: {why}',
    done: {
      check: 'The radio has answered', locate: 'The radio has told its place',
      stun: 'The radio has confirmed that it is stunned', revive: 'The radio has confirmed that it works again',
    },
    unconfirmed: {
      stun: 'The stun is not confirmed: {why}. The radio may still listen and transmit. '
        + 'It gets no more texts, and the server keeps trying. If it is found, press Revive.',
      revive: 'The revival is not confirmed: {why}. The radio may still be stunned. Try again later.',
    },
    stun_sure: 'Stun the radio {radio} of {who}?\nUntil it is revived, it can’t talk, and perhaps can’t call for help.',
    stun_unowned_sure: 'Stun the radio {radio}, which has no owner?\n'
      + 'Until it is revived, it can’t talk, and perhaps can’t call for help.',
    unowned: 'Unknown radios', find: 'Radio’s number', give: 'Assign an owner', owner: 'Owner',
    given: 'The radio {radio} now belongs to {who}',
    unowned_hint: 'These radios were heard, but have no owner in the address book.',
    unowned_ask_admin: 'These radios were heard, but have no owner in the address book. '
      + 'The system administrator can assign one.',
    taken_from: '{radio} belongs to {who}, who loses it when you save.', take: 'Move and save',
  },
  field: { radios: 'Radios', radios_all: 'Radios and Beidou cards (such as 7012345, PDT:7012346, 北斗:242407)' },
  action: {
    radio_check: 'check a radio', radio_locate: 'locate a radio', radio_stun: 'stun a radio', radio_revive: 'revive a radio',
  },
  right: { stun: 'stun and revive radios' },
  changed: { radios: 'radios' },
  reason: {
    radio_silent: 'The radio hasn’t answered', radio_refused: 'The radio system has refused',
    radio_cannot: 'This radio system can’t do that',
    bad_radio: 'A radio’s number has up to 20 digits, perhaps after a system’s name and a colon: PDT:7012345',
    too_many_radios: 'A person has at most 8 radios and Beidou cards', gateway_down: 'The gateway is down',
  },
}
