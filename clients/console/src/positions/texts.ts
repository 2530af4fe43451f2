// Texts of desks (席位) and the hand-over.
export const zh = {
  nav: { positions: '值班' },
  positions: {
    title: '席位', none: '未就席', no_positions: '还没有席位，请联系系统管理员新建。', since: '{at} 起',
    empty: '无人值守', here: '本席', taken: '连接中断期间，{name}已由{who}接手',
    lost: '连接中断期间，您已离席。请重新就席：{name}', again: '连接恢复，自动就席', take: '就席',
    take_over: '接班（交班人 {from}）', leave: '离席',
  },
  handover: {
    take: '接班 · {name}', leave: '离席 · {name}', from: '交班', to: '接班', checking: '正在核对未确认消息…',
    orders: '进行中的撤离令 {n}',
    no_orders: '没有进行中的撤离令', patches: '现有派接 {n}', no_patches: '没有派接', unsigned: '未确认消息 {n}',
    no_unsigned: '没有未确认的消息', note: '交班说明',
    read: '以上事项已逐项看过，由我接手', told: '以上事项已交代', confirm_take: '确认接班', confirm_leave: '确认离席',
    sign: '交班人签字：＿＿＿＿＿＿＿　接班人签字：＿＿＿＿＿＿＿', past: '历次交接班', none: '还没有交接班记录',
    unopened: '发给席位或值班员、还没有人看的消息 {n}',
    others: '其他待处置事项 {n}', missing: '未确认：{names}',
    exercise: '演练“{name}”尚未结束，新的消息和求救会标为演练。',
    plans: '进行中的预案 {n}', step_due: '{at} 执行', conferences: '进行中的会商 {n}',
    counts: '求救 {a} · 派接 {p} · 未确认 {m}',
  },
}

export const en: typeof zh = {
  nav: { positions: 'Positions' },
  positions: {
    title: 'Positions', none: 'Not seated', no_positions: 'No positions yet. Ask a system administrator.',
    since: 'since {at}', empty: 'vacant', here: 'My desk', taken: '{who} took over {name} while the link was broken',
    lost: 'You lost your desk while the link was down. Take it again: {name}', again: 'back after a broken link',
    take: 'Take the desk', take_over: 'Take over from {from}', leave: 'Leave',
  },
  handover: {
    take: 'Take over · {name}', leave: 'Leave · {name}', from: 'From', to: 'to',
    checking: 'Checking for unconfirmed messages…', orders: 'Orders under way: {n}',
    no_orders: 'No order under way', patches: 'Active patches {n}',
    no_patches: 'No patches', unsigned: 'Unconfirmed messages {n}', no_unsigned: 'Nothing to confirm',
    note: 'Note', read: 'I have read all of this and take over',
    told: 'I have handed all of this over', confirm_take: 'Take over', confirm_leave: 'Leave',
    sign: 'Handed over by: ____________   Taken over by: ____________', past: 'Past hand-overs',
    unopened: 'Messages to positions and dispatchers that nobody has read: {n}',
    others: 'Also in the queue: {n}', missing: 'Unconfirmed: {names}',
    exercise: 'The exercise “{name}” still runs, and marks new messages and SOS alerts.',
    plans: 'Plans under way: {n}', step_due: 'due at {at}', conferences: 'Conferences under way: {n}',
    none: 'No hand-overs yet', counts: 'SOS alerts {a} · patches {p} · unconfirmed {m}',
  },
}
