// Texts of alerts at the desk.
export const zh = {
  alerts: {
    team: '{name} {n} 人', support_offline: '（{names}不在线，请电话通知）', support_left_out: '；不在组内，请另行联系：{names}',
    support_logged: '为{who}的求救建组支援：{teams}',
    text_only: '只剩窄带链路，请用文字联系',
    support: '支援组：{teams}',
    zone: '危险区告警', zone_raised: '系统按定位告警，非本人求救', carried: '有内容超时无人处理，系统自动告警',
    zone_clear: '结束后，仍在区内的人员不会因停留而再次告警。',
    title: '紧急求救', raised: '发出求救', late: '才送到，位置可能已变', no_place: '位置不明', moved: '已移动，求救时在',
    last_place: '（{at} 的最后位置）', card: '查看此人', number: '本人手机 {number}',
    untold: '{site}尚无回音，可能还不知道已有人接手',
    cut_off: '{site}通信中断', unheard: '{site}通信中断，还不知道已有人接手', no_number: '没有本人的手机号，请致电其站点',
    talk_hint: '接手此求救，并把讲话键对准求救人', telephones: '超时无人接手',
    may_not_hear: '不能确定{name}在组内听得到。喊话没有回应，请立即打电话或发消息。',
    asked: '上报{site}', passed_down: '转给{site}', no_answer: '（未回应）', person_of: '{site} {person}',
    state: { raised: '无人接手', acknowledged: '已接手', cleared: '已结束' },
  },
}

export const en: typeof zh = {
  alerts: {
    team: '{name} ({n})', support_offline: ' ({names} offline: telephone them)',
    support_left_out: '; not in the group, contact them otherwise: {names}',
    support_logged: 'In a group to help {who}: {teams}',
    text_only: 'Only a thin link is left: write',
    support: 'In the helpers’ group: {teams}',
    zone: 'Danger zone alert', zone_raised: 'Raised from locations; nobody’s own SOS',
    carried: 'Something waited too long, so the system raised an alert',
    zone_clear: 'People who merely stay inside raise no further alert.',
    title: 'SOS alerts', raised: 'SOS sent', late: 'Arrived late: the place may be old',
    no_place: 'place unknown', moved: 'has moved; called from',
    last_place: ' (last known, {at})', card: 'Show person', number: 'Their mobile: {number}',
    untold: '{site} hasn’t answered yet, and may not know that this is taken',
    cut_off: '{site} is cut off', unheard: '{site} is cut off, and doesn’t know that this is taken',
    no_number: 'No mobile number is known: call their site',
    talk_hint: 'Takes the SOS, and aims the talk key at its sender', telephones: 'Nobody has taken it in time',
    may_not_hear: '{name} may not hear this group. Without an answer, call or write at once.',
    asked: 'Escalated to {site}', passed_down: 'Passed to {site}', no_answer: ' (no answer)', person_of: '{person} of {site}',
    state: { raised: 'not taken', acknowledged: 'taken', cleared: 'closed' },
  },
}
