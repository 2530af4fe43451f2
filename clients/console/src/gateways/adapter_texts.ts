// The page of gateways: adapters, which are programs of their own.

export const zh = {
  fault: { restarted: '程序已自动重启', misbehaves: '程序不符合协议', not_sent: '最近一次发送失败' },
  todo: {
    restarted: '适配程序退出或无响应，系统会自动重启它，消息不会丢失。反复出现请通知运维。',
    misbehaves: '适配程序送来的部分内容无法识别，可能有消息没有收到。请通知运维。',
    not_sent: '对方可能不在服务区，或账户、设备有问题。重要的人请改用其他方式联系。',
    adapter_unplugged: '适配程序未能启动，或它的设备没有接上。请通知运维。',
    adapter_no_answer: '适配程序或它的设备没有应答。请通知运维。',
    adapter_overloaded: '适配程序送来的内容太多或暂时存不下，普通消息可能迟到，求救优先。请通知运维。',
    remote_adapter_no_answer: '另一台机器上的适配程序没有连上，或它的设备没有应答。请检查那台机器和网络，并通知运维。',
    remote_adapter_refused: '适配程序的连接或登录被拒绝。请运维核对令牌、地址和账号。',
    remote_adapter_restarted: '与适配程序的连接断开过，它会自行重连。反复出现请通知运维。',
    remote_adapter_overloaded: '适配程序送来的内容太多或暂时存不下，普通消息可能迟到，求救优先。请通知运维。',
  },
  why: {
    adapter_absent: '适配程序还没有连上', adapter_no_hello: '适配程序还没有报到',
    adapter_wrong_token: '有连接因令牌不对被拒绝', adapter_needs_tls: '有连接被拒绝：须用 TLS 直接连到节点',
    adapter_needs_upgrade: '有连接被拒绝：请求中缺少 Upgrade 头',
    adapter_replaced: '适配程序重新连接了，或有两个程序使用同一令牌',
    adapter_missed_call: '有电台的单呼未能接入', adapter_closed: '与适配程序的连接已断开',
  },
  fact: { restarts: '程序重启次数', can: '支持的操作' },
  reason: {
    bad_line: '不符合协议的内容', not_stored: '未能保存',
    line_not_taken: '程序来不及读取', log_line_left_out: '日志过多，已略去', unknown_peer: '陌生地址的数据包',
    unknown_handset: '陌生手持机的位置', unknown_talkgroup: '未配置的通话组', missed_call: '未能接入的单呼',
    out_of_reach: '因电台关机未发出的短信',
    wrong_token: '令牌错误', needs_tls: '未用 TLS 的连接', needs_upgrade: '缺少 Upgrade 头的连接',
  },
}

export const en: typeof zh = {
  fault: { restarted: 'its program was restarted', misbehaves: 'its program breaks the protocol', not_sent: 'sending failed' },
  todo: {
    restarted: 'The adapter ended or hung. It is started again, and messages wait. Tell the operator if this recurs.',
    misbehaves: 'Some of the adapter’s lines can’t be read, so messages may be missing. Tell the operator.',
    not_sent: 'The recipient may be out of coverage, or the account or device fails. Reach those who matter otherwise.',
    adapter_unplugged: 'The adapter can’t be started, or its device is unplugged. Tell the operator.',
    adapter_no_answer: 'The adapter or its device doesn’t answer. Tell the operator.',
    adapter_overloaded: 'The adapter brings more than can be stored now. Calls for help go first. Tell the operator.',
    remote_adapter_no_answer: 'The adapter on the other machine isn’t connected, or its device doesn’t answer. '
      + 'Check that machine and the network, and tell the operator.',
    remote_adapter_refused: 'The adapter’s connection or log-in was refused. Have its token, address and account checked.',
    remote_adapter_restarted: 'The adapter’s connection broke. It connects again by itself. Tell the operator if this recurs.',
    remote_adapter_overloaded: 'The adapter brings more than can be stored now. Calls for help go first. Tell the operator.',
  },
  why: {
    adapter_absent: 'The adapter hasn’t connected', adapter_no_hello: 'The adapter hasn’t said hello yet',
    adapter_wrong_token: 'A connection with a wrong token was refused',
    adapter_needs_tls: 'A connection was refused: it must use TLS, to the node itself',
    adapter_needs_upgrade: 'A connection without the header Upgrade was refused',
    adapter_replaced: 'The adapter has connected again, or two programs use its token',
    adapter_missed_call: 'A radio’s private call couldn’t be taken', adapter_closed: 'The adapter’s connection is closed',
  },
  fact: { restarts: 'Restarts', can: 'Offers' },
  reason: {
    bad_line: 'invalid lines', not_stored: 'not stored',
    line_not_taken: 'not read by the program', log_line_left_out: 'left out of the log',
    unknown_peer: 'packets of strangers', unknown_handset: 'places of strangers',
    unknown_talkgroup: 'unknown talkgroups', missed_call: 'private calls not taken', wrong_token: 'wrong tokens',
    out_of_reach: 'texts for radios that are off',
    needs_tls: 'connections without TLS', needs_upgrade: 'connections without Upgrade',
  },
}
