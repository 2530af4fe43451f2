// The page of gateways: calls from outside that couldn't be taken, and texts that aren't whole yet.

export const zh = {
  fault: { missed_call: '有来电未能接入' },
  todo: { missed_call: '请在未接来电中查看号码并回拨，再通知运维。' },
  why: {
    missed_codec: '对方没有提供本系统支持的语音编码。请让对端交换机改用 G.711（PCMA）',
    missed_encryption: '对方要求话音加密（SRTP），但中继没有使用 TLS',
    missed_request: '对方的呼叫信令有误，或要求本系统不支持的功能',
    missed_full: '线路已占满，或排队的来电太多',
    missed_no_position: '没有可以接听来电的席位',
    missed_no_sound: '这部卫星电话没有配置话音，只能收发短信',
    missed_failed: '呼叫在接通前中断',
  },
  fact: {
    missed_codec: '最近未接入（编码不符）', missed_encryption: '最近未接入（加密不符）', missed_request: '最近未接入（信令有误）',
    missed_full: '最近未接入（线路已满）', missed_no_position: '最近未接入（没有席位）', missed_no_sound: '最近未接入（没有话音）',
    missed_failed: '最近未接入（接通失败）', incomplete: '等待后续分段的短信',
  },
}

export const en: typeof zh = {
  fault: { missed_call: 'a call couldn’t be taken' },
  todo: { missed_call: 'Find the number among the missed calls and call back. Then tell the operator.' },
  why: {
    missed_codec: 'The caller offered no codec that we have. Set the exchange to G.711 (PCMA)',
    missed_encryption: 'The caller wants encrypted speech (SRTP), but the trunk doesn’t use TLS',
    missed_request: 'The caller’s request is malformed, or requires a feature that we lack',
    missed_full: 'All lines were in use, or too many callers were waiting',
    missed_no_position: 'There is no position that could get the call',
    missed_no_sound: 'This satellite phone is configured without sound, for texts only',
    missed_failed: 'The call broke off before it was set up',
  },
  fact: {
    missed_codec: 'Missed last (codec)', missed_encryption: 'Missed last (encryption)', missed_request: 'Missed last (bad request)',
    missed_full: 'Missed last (full)', missed_no_position: 'Missed last (no position)', missed_no_sound: 'Missed last (no sound)',
    missed_failed: 'Missed last (broke off)', incomplete: 'Texts waiting for parts',
  },
}
