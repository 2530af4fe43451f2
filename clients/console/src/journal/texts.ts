// Texts of recordings, and reasons why a burst ended.
export const zh = {
  nav: { journal: '录音' },
  journal: {
    heard: '{n} 个站点实时听到', heard_late: '{n} 个站点事后收到录音', heard_not: '{n} 个站点还没有收到',
    heard_never: '{n} 个站点收不到', elsewhere: '他站', at_live: '实时', at_late: '迟到', at_not: '未到',
    at_never: '收不到', heard_list: '其他站点收听情况',
    heard_state: {
      live: '实时听到', late: '{at} 收到录音', thin: '{at} 收到低码率话音，录音待传', waiting: '还没有收到',
      never: '没有送到',
    },
    queue: '待播迟到话音 {n}', play_queue: '现在播放', late_from: '正在播放迟到话音：{name} {at}',
    heard_thin: '{n} 个站点收到低码率话音', at_thin: '低码率', thin: '迟到话音 · 低码率', thin_short: '低码率',
    not_live: '未实时送达', recent: '最近话音', none: '没有话音记录',
    nobody: '没有找到此人，请核对姓名或号码', several: '有 {n} 人符合，请写全姓名或号码', play: '回放 {name} 的讲话',
    call: '电话通话', failed: '回放失败', late: '迟到话音', late_short: '迟到', late_at: '{at} 到达',
    late_coming: '迟到话音传送中，{have} / {size}', late_gone: '原站点已无此录音', group: '通话组', talker: '讲话人',
    talker_hint: '姓名或号码', from: '从', to: '到', through: '连续回放', sum: '{n} 段，共 {length}',
    export: '导出此时段', older: '更早的记录',
  },
  end: {
    revoked: '话权被收回', limit: '到讲话时限', too_long: '到讲话时限', cleared: '话权被调度员收回',
    forced: '话权被调度员收回', preempted: '被抢占', left: '讲话人离开', hung_up: '已挂机', interrupted: '中断',
    silent: '话音停止', withdrawn: '权限取消', call_ended: '通话结束', superseded: '被优先讲话取代',
    other_site: '另一站点讲话优先', link_lost: '链路中断', no_room: '链路容量不足', node_lost: '服务器中断',
  },
}

export const en: typeof zh = {
  nav: { journal: 'Recordings' },
  journal: {
    heard: '{n} site heard it live | {n} sites heard it live',
    heard_late: '{n} site got the recording later | {n} sites got the recording later',
    heard_not: 'Not yet at {n} site | Not yet at {n} sites',
    heard_never: '{n} site will not get it | {n} sites will not get it', elsewhere: 'elsewhere',
    at_live: 'live', at_late: 'late', at_not: 'not yet', at_never: 'never', heard_list: 'At other sites',
    heard_state: {
      live: 'heard live', late: 'recording came {at}', thin: 'low-quality copy came {at}; the recording follows',
      waiting: 'not there yet', never: 'not delivered',
    },
    queue: '{n} late transmission to play | {n} late transmissions to play',
    play_queue: 'Play now', late_from: 'Playing a late transmission: {name} {at}',
    heard_thin: 'Low quality at {n} site | Low quality at {n} sites',
    at_thin: 'low quality', thin: 'late, low quality', thin_short: 'low quality',
    not_live: 'not heard live elsewhere', recent: 'Recent talk', none: 'No transmissions recorded',
    nobody: 'Nobody found: check the name or number',
    several: '{n} person matches: write the whole name or number | {n} people match: write the whole name or number',
    play: 'Replay {name}', call: 'Call', failed: 'replay failed', late: 'late', late_short: 'late',
    late_at: 'arrived {at}', late_coming: 'late, on its way: {have} of {size}',
    late_gone: 'its site no longer has this recording', group: 'Group', talker: 'Talker', talker_hint: 'Name or number',
    from: 'From', to: 'To', through: 'Play all',
    sum: '{n} transmission, {length} | {n} transmissions, {length}', export: 'Export this range',
    older: 'Older',
  },
  end: {
    hung_up: 'hung up', revoked: 'revoked', limit: 'talk limit', too_long: 'talk limit', cleared: 'force-cleared',
    forced: 'force-cleared', preempted: 'pre-empted', left: 'talker left', interrupted: 'interrupted', silent: 'fell silent',
    withdrawn: 'right withdrawn', call_ended: 'call ended', superseded: 'superseded', other_site: 'another site had the floor',
    link_lost: 'link lost', no_room: 'no room on the link', node_lost: 'server lost',
  },
}
