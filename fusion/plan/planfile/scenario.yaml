# 双盲演练脚本示例。开始演练时上传，只有开始演练的人（导调员）能看到内容和时间。
#   do        message（须签收的消息）或 alert（紧急告警）
#   from      以谁的名义发出：人员或终端的名称、号码
#   to        发给谁：通话组、席位、人员的名称、号码或职务；告警最多填一个通话组
#   earliest  最早、latest 最晚在演练开始后多久出现，具体时间由服务器随机抽取
#   within    要求多久之内签收或接警，超过即在复盘中记为超时
events:
  - do: message
    title: 水库超汛限
    from: 值班电话
    to: [值班席]
    text: 东溪水库水位已超汛限 0.8 米，仍在上涨，请示是否加大泄洪。
    earliest: 2m
    latest: 10m
    within: 3m
  - do: alert
    title: 山体滑坡
    from: 会商室电话
    to: [抢险二组]
    text: 后山村发生山体滑坡，两户房屋被埋，约 5 人失联。
    earliest: 12m
    latest: 30m
    within: 1m
  - do: message
    title: 道路中断
    from: 值班电话
    to: [值班席]
    text: 通往后山村的县道塌方，救援车辆无法通行，请协调工程机械。
    urgent: true
    earliest: 35m
    latest: 50m
    within: 3m
